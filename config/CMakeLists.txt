# Plain option structs, and how they are made of flags, environment and file.
add_library(quorate_config STATIC
  access_settings.cpp
  backup_settings.cpp
  core_settings.cpp
  durations.cpp
  loader.cpp
  log_settings.cpp
  otel_variables.cpp
  serve_settings.cpp
  setting_checks.cpp
  setting_values.cpp
  subscriber_settings.cpp
  toml_file.cpp
)
target_link_libraries(quorate_config PUBLIC quorate_core)
compile_by_directory(quorate_config)
