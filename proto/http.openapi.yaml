# What the OpenAPI file of the coordinators' HTTP API says besides the proto files.
openapiOptions:
  file:
    - file: quorate/v1/blocks.proto
      option:
        info:
          title: quorate's API for billing systems
          version: "1"
          description: >-
            Every coordinator serves it at --api-addr, and forwards to the leader. With TLS a caller shows a certificate with the
            role billing. Every call may be sent again.
