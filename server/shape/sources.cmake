list(APPEND HISTORY_SOURCES
  shape/handle_shape.cpp
  shape/shape_bodies.cpp
  shape/shape_condition.cpp
  shape/shape_definition.cpp
  shape/shape_follower.cpp
  shape/shape_messages.cpp
  shape/shape_request.cpp
  shape/shape_responses.cpp
  shape/shape_values.cpp
  shape/where_constants.cpp
  shape/where_parser.cpp
  shape/where_pattern.cpp
)
