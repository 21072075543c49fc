---
defaults: &defaults
  timeout: 30s
  retries: 3
  backoff: 1.5
  owners: &owners [ops, 'data-team']

jobs:
  report:
    <<: *defaults
    description: >-
      Sums the orders of the day
      and mails the result.

      Runs after midnight.
    query: |
      SELECT shop, sum(total)   -- in cents
      FROM orders
      WHERE day = :day AND note <> '#test'
    notify: *owners
  cleanup:
    <<: *defaults
    retries: 0
    keep-since: 2024-01-31
    version: !!str 1.10
    summary: removes what is older
      than the given day
    steps:
      - {table: carts, days: 7}
      - table: sessions
        days: 1
      - [vacuum, analyze]
mail:
  subject: 'Today''s report'
  footer: "Regards,\n\
    the shop"
  callback:
    https://hooks.example.com/mail?source=jobs
  empty:
