# What `./dev lint-api` demands of openapi.yaml: all of Spectral's rules, and these. Anything found is an error.
extends: [[spectral:oas, all]]
rules:
  info-contact: off  # nobody is on call
  oas3-unused-component: off  # the shapes of values are named for people; see the schema Value
  # Its warnings are errors too.
  operation-description: error
  operation-tag-defined: error
  tag-description: error
  openapi-tags-alphabetical: off  # they come in the order in which a reader needs them
  oas3-parameter-description: error
  oas3-valid-media-example: error
  oas3-valid-schema-example: off  # takes an example with a type and a default for a schema; tests/api/documents/test_openapi.py checks
  contact-properties: off

  schema-description:
    description: Every schema says what it is.
    severity: error
    given: $.components.schemas[*]
    then: {field: description, function: truthy}
  property-description:
    description: Every property says what it is, itself or by its schema.
    severity: error
    given: $.components.schemas[*].properties[*]
    then: {field: description, function: truthy}
  # A boolean that is true by default needs the schema: the client for C# sends false otherwise.
  default-of-property:
    description: A property's default stands in its description, or in a schema of its own. Clients would send it or require it.
    severity: error
    resolved: false
    given: $.components.schemas[*].properties[*]
    then: {field: default, function: undefined}
  operation-id-form:
    description: An operation is named by its method and its path.
    severity: error
    given: $.paths[*][get,put,post,patch,delete].operationId
    then: {function: pattern, functionOptions: {match: '^(get|put|post|patch|delete)[A-Z][A-Za-z]+$'}}
  operation-summary:
    description: Every operation has a summary, which generators take as the title of its documentation.
    severity: error
    given: $.paths[*][get,put,post,patch,delete]
    then: {field: summary, function: truthy}
  every-error-is-documented:
    description: Besides what it may answer, an operation says what any path can answer.
    severity: error
    given: $.paths[*][get,put,post,patch,delete].responses
    then: {field: default, function: truthy}
  body-can-be-refused:
    description: An operation that takes a body can refuse it.
    severity: error
    given: $.paths[*][?(@property != 'parameters' && @.requestBody)].responses
    then:
      - {field: '400', function: truthy}
      - {field: '413', function: truthy}
      - {field: '415', function: truthy}
  write-can-fail:
    description: What needs a leader can be without one.
    severity: error
    given: $.paths[*][put,post,patch,delete].responses
    then:
      - {field: '500', function: truthy}
      - {field: '503', function: truthy}
  errors-are-problems:
    description: Every error is application/problem+json.
    severity: error
    given: $.paths[*][*].responses[?(@property.match(/^[45]|default/))].content
    then: {field: application/problem+json, function: truthy}
  causal-token:
    description: Every response has Quorate-Index and X-Request-Id.
    severity: error
    given: $.paths[*][*].responses[*].headers
    then:
      - {field: Quorate-Index, function: truthy}
      - {field: X-Request-Id, function: truthy}
  retry-after:
    description: Who is told to come later is told when.
    severity: error
    given: $.paths[*][*].responses[?(@property == '429' || @property == '503')].headers
    then: {field: Retry-After, function: truthy}
  content-has-example:
    description: Every JSON answer shows what it looks like.
    severity: error
    given: $.paths[*][*].responses[*].content[application/json]
    then:
      function: schema
      functionOptions:
        schema: {anyOf: [{required: [example]}, {required: [examples]}]}
overrides:
  # Their success is the status 101.
  - files: ['../../openapi.yaml#/paths/~1v1~1stream', '../../openapi.yaml#/paths/~1']
    rules: {operation-success-response: off}
  # Electric's clients expect a message of their protocol.
  - files: ['../../openapi.yaml#/paths/~1v1~1shape/get/responses/409']
    rules: {errors-are-problems: off}
