extends:
  - recommended-strict
rules:
  # This rule wrongly rejects `required` inside an `if` when the members are described beside the `if`.
  no-required-schema-properties-undefined: off
