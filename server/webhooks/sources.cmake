list(APPEND HISTORY_SOURCES
  webhooks/blocking_calls.cpp
  webhooks/handle_webhooks.cpp
  webhooks/webhook_connection.cpp
  webhooks/webhook_delivery.cpp
  webhooks/webhook_messages.cpp
  webhooks/webhook_notes.cpp
  webhooks/webhook_request.cpp
  webhooks/webhook_sender.cpp
  webhooks/webhook_signature.cpp
  webhooks/webhook_target.cpp
)
