# The coordinators' HTTP API and its OpenAPI file, from http.yaml.
version: v2
inputs:
  - directory: .
    paths: [quorate/v1/blocks.proto, quorate/v1/customers.proto, quorate/v1/erasures.proto]
plugins:
  - local: [go, run, github.com/grpc-ecosystem/grpc-gateway/v2/protoc-gen-grpc-gateway@v2.30.0]
    out: ../coordinator/internal/webapi
    opt: [paths=source_relative, standalone=true, grpc_api_configuration=http.yaml]
  - local: [go, run, github.com/grpc-ecosystem/grpc-gateway/v2/protoc-gen-openapiv2@v2.30.0]
    out: ../coordinator/internal/webapi
    strategy: all
    opt:
      - grpc_api_configuration=http.yaml
      - openapi_configuration=http.openapi.yaml
      - allow_merge=true
      - merge_file_name=openapi
      - json_names_for_fields=false
      - openapi_naming_strategy=simple
      - simple_operation_ids=true
