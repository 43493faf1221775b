# The routes of the coordinators' HTTP API.
type: google.api.Service
config_version: 3
http:
  rules:
    - {selector: quorate.v1.Customers.ListCustomers, get: /v1/customers}
    - {selector: quorate.v1.Customers.GetCustomer, get: /v1/customers/get}
    - {selector: quorate.v1.Customers.SetCustomer, post: /v1/customers/set, body: "*"}
    - {selector: quorate.v1.Customers.RemoveCustomer, post: /v1/customers/remove, body: "*"}
    - {selector: quorate.v1.Customers.TopUpCustomer, post: /v1/customers/top-up, body: "*"}
    - {selector: quorate.v1.Periods.RenewCustomer, post: /v1/customers/renew, body: "*"}
    - {selector: quorate.v1.Erasures.EraseCustomer, post: /v1/customers/erase, body: "*"}
    - {selector: quorate.v1.Customers.ImportCustomers, post: /v1/customers/import, body: "*"}
    - {selector: quorate.v1.Customers.ExportUsage, get: /v1/usage}
    - {selector: quorate.v1.Customers.ListEvents, get: /v1/events}
    - {selector: quorate.v1.Blocks.ListBlocks, get: /v1/blocks}
    - {selector: quorate.v1.Blocks.AddBlocks, post: /v1/blocks/add, body: "*"}
    - {selector: quorate.v1.Blocks.RemoveBlocks, post: /v1/blocks/remove, body: "*"}
