# What docs/reference/http-api.md says of the coordinators' API beyond its OpenAPI document.

# The rules under which the examples are called.
rules: |
  domain: api
  descriptors:
  - key: org
    rate_limit:
      unit: month
      requests_per_unit: 10000
      quota: {cold_start_wait: 5s, enforcement: local_first, notify_at: [80%]}

# Each route has one example. The page shows them in this order, and the calls are made in this order.
examples:
- {path: /v1/usage, query: 'domain=api&period=current'}
- {path: /v1/events, query: 'domain=api'}
- path: /v1/customers/set
  body: '{"domain": "api", "keys": {"org": "acme"}, "limit": 20000, "reason": "new contract"}'
- path: /v1/customers/top-up
  body: '{"domain": "api", "keys": {"org": "acme"}, "amount": 2000, "id": "order-17"}'
- {path: /v1/customers/get, query: 'domain=api&keys[org]=acme'}
- {path: /v1/customers, query: 'domain=api'}
- path: /v1/customers/renew
  body: '{"domain": "api", "keys": {"org": "acme"}, "id": "invoice-42"}'
- path: /v1/customers/import
  body: '{"domain": "api", "rows": [{"keys": {"org": "globex"}, "anchor": "2026-01-17", "used": 7000}]}'
- path: /v1/customers/remove
  body: '{"domain": "api", "keys": {"org": "acme"}, "force": true}'
- path: /v1/customers/erase
  body: '{"domain": "api", "keys": {"org": "globex"}, "dry_run": true}'
- path: /v1/blocks/add
  body: '{"domain": "api", "keys": [{"entries": [{"key": "org", "value": "acme"}]}], "for_s": 3600}'
- {path: /v1/blocks, query: 'domain=api'}
- path: /v1/blocks/remove
  body: '{"domain": "api", "keys": [{"entries": [{"key": "org", "value": "acme"}]}]}'

# These replace a comment of proto/ that is missing, covers several fields, or needs the code around it. A key is an
# operation or a schema, or one of their fields.
meanings:
  AddBlocksRequest.domain: The domain of the rules.
  AddBlocksRequest.keys: Whom to block. The change is made for all of them or for none.
  AddBlocksRequest.until: When the blocks end. Without it and `for_s`, they last until they are removed.
  AddBlocksRequest.for_s: >-
    How many seconds the blocks last, whatever the caller's clock says. It takes precedence over `until`.
  Block: A block that an operator has set, or a ban.
  Block.domain: The domain of the rules.
  Block.time: When it was set.
  Block.who: Who set it. For a ban, this is the rule.
  Block.proven: True if `who` comes from a certificate.
  Block.reason: Why it was set.
  Block.ban: True if the `ban` of a rule has set it. Then no value is read as a network.
  BlockKey: Says whose requests are denied. These are all that have a descriptor with its entries, in any order.
  BlocksChange: The answer comes when the regions have the change, or after two seconds.
  BlocksChange.changed: How many keys the call has blocked or unblocked.
  BlocksChange.unchanged: How many were blocked or unblocked already.
  BlocksChange.warnings: Why the change may not do what was meant.
  BlocksChange.shadow_agent_regions: The regions in which a new block has no effect, because agents have `shadow_mode`.
  BlocksChange.pending_regions: >-
    The regions that have not confirmed the change. They follow when they reach the coordinators.
  Correction.period_start: When the closed period began.
  Correction.period_end: When it ended.
  Correction.to_balance: The part of `refunded` that has gone back to the balance.
  Customer.domain: The domain of the rules.
  Customer.keys: The keys that name the customer.
  Customer.own_limit: The customer's custom limit, absent if they have none.
  Customer.meter: True if the budget is a meter. It denies nothing, and `limit` and `left` are 0.
  CustomerChange: Connected regions follow the change within two seconds.
  CustomerEdit.time: When the change was made.
  CustomerEdit.reason: The reason that the caller gave.
  CustomerEdit.own_limit: The custom limit afterwards, absent if there is none.
  CustomerEdit.anchor: The anchor afterwards.
  CustomerEdit.top_up_id: The id of a top-up.
  CustomerEdit.top_up: The amount of a top-up.
  CustomerEvent.domain: The domain of the rules.
  CustomerEvent.keys: The keys that name the customer.
  CustomerEvent.threshold: The threshold in percent of `limit`, and 0 for other types.
  CustomerEvent.period_start: When the period began. Only for fixed windows, and in `period.ended` of a prepaid budget.
  CustomerEvent.period_end: The first moment of the next period.
  CustomerEvent.limit: The customer's limit. For a prepaid budget, it is the balance after the last top-up, but 0 in `period.ended`.
  CustomerEvent.charged: What the period has charged. For a prepaid budget, it is what is gone of `limit`, except in `period.ended`.
  CustomerEvent.from_balance: The part of `charged` that the balance has paid.
  CustomerEvent.balance: Remaining prepaid credit.
  CustomerEvent.shortened: At the end of a period, true if a restore from a backup has lost a part of its usage.
  CustomerEvent.corrected: At the end of a period, the sum of `refunded` of its corrections.
  CustomerEvent.corrected_to_balance: At the end of a period, the sum of `to_balance` of its corrections.
  CustomerEvent.included: The part of `charged` that the limit covers. It is absent if the period has no statement.
  CustomerEvent.overage: The part of `charged` that you invoice. It is absent if the period has no statement.
  CustomerEvent.imported: &imported >-
    The usage that an import has brought into the period. It counts against the limit, and is not in `charged`.
  CustomerPeriod.start: When the period began.
  CustomerPeriod.from_balance: The part of `charged` that the balance has paid.
  CustomerPeriod.shortened: >-
    True if the cluster was restored from a backup that lacks a part of the period. The usage of that part is not in
    `charged`.
  CustomerPeriod.corrections: >-
    The refunds that came in this period for reservations of closed ones. They are not part of `charged`.
  CustomerPeriod.unplaced: The refunds that have found no charge, and so are not taken off `charged`. Usually 0.
  CustomerPeriod.imported: *imported
  CustomerRegion: One region's part of a customer's budget.
  CustomerRegion.region: The name of the region.
  CustomerRow: One record of an import.
  CustomerRow.keys: >-
    The keys that name the customer. They may include the key that selects the plan of a counter. That sets the plan,
    unless a request has named one.
  CustomerRow.budget: The name of a limit or a counter. It is needed only if the customer has several budgets.
  CustomerRow.limit: The customer's custom quota per period. Absent, it stays as it is.
  CustomerRow.clear_limit: Removes the custom limit, so that the rule's number counts.
  CustomerRow.anchor: When one of the customer's periods begins, as in `/v1/customers/set`.
  CustomerRow.account: >-
    The `id` of the customer that the row was listed from, if any. If the row names that same customer, and they have
    a record, its `balance` and `used` change nothing.
  CustomerRow.rate: The customer's custom rate limit, as in `/v1/customers/set`.
  Entry: One entry of a descriptor.
  Entry.key: The key, like "org".
  Entry.value: Its value, like "acme".
  EraseCustomer: >-
    Removes everything that has the customer's keys, in any position. That is records, usage, closed periods, events,
    custom rate limits, temporary limits and blocks. It cannot be undone, and
    [some copies remain](../customers.md#erase-a-customer).
  EraseCustomerRequest.domain: The domain of the rules.
  EraseCustomerResponse: >-
    The answer counts what is removed, or would be. All numbers are 0 if the cluster does not know the customer.
  EraseCustomerResponse.accounts: How many accounts. An account is the usage of one budget or meter by one descriptor.
  EraseCustomerResponse.closed_periods: How many closed periods.
  EraseCustomerResponse.events: How many events.
  EraseCustomerResponse.blocks: How many blocks.
  ExportUsageResponse.rows: >-
    One row for each customer, budget and period. A customer without a record may lack the periods in which they have
    used nothing. A page can be empty without being the last one.
  GetCustomerResponse.customer: The customer's limit, usage and balance.
  ImportCustomersResponse: If a row is wrong, the status is 400, except in a dry run, which lists all wrong rows.
  ListBlocks.keys: >-
    Names a client, and needs `domain`. The answer has the blocks that deny these keys, and all bans of the client,
    including those with further keys. A network finds the bans of the addresses in it.
  ListBlocksResponse.blocks: The blocks and bans of this page.
  ListCustomersResponse.customers: >-
    The customers, in an order that depends only on their ids. A page can be empty without being the last one.
  ListEventsResponse.events: The events, the oldest first.
  RemoveBlocksRequest.domain: The domain of the rules.
  RemoveBlocksRequest.keys: Whom to unblock.
  RemoveBlocksRequest.reason: Why, for the coordinators' log.
  RemoveBlocksRequest.rule: >-
    In place of `keys`, a rule like `api/remote_address`, all of whose bans are lifted. It need not exist any more.
  RemoveCustomerRequest.id: >-
    The `id` of a customer, in place of `keys` and `budget`. It also finds a record that no rule counts any more.
  RowProblem: An error or a warning about one row of an import.
  RowProblem.row: The index in `rows`, from 0.
  TopUpCustomerRequest.decimal_amount: >-
    In place of `amount`, one with decimals like 12.5. It can have as many as `hits_per_request` of the rule has zeros.
  UsageRow.id: Names the customer and the budget in the whole cluster.
  UsageRow.keys: The keys that name the customer.
  UsageRow.budget: The name of the counter or the limit.
  UsageRow.period: >-
    The period and its amounts. A prepaid budget has UTC months. Under a token bucket or a sliding window, it has no
    `start` and no `end`, and `charged` is what counts against the limit now.
