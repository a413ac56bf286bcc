# What `cmake --install` puts under its prefix.
set(FILES ${CMAKE_CURRENT_BINARY_DIR})

# The binary writes its own manual page and completions.
add_custom_command(
  OUTPUT ${FILES}/quorate.1.gz
  COMMAND quorate man | gzip -9n > ${FILES}/quorate.1.gz
  COMMAND quorate completion bash > ${FILES}/quorate.bash
  COMMAND quorate completion zsh > ${FILES}/_quorate
  COMMAND quorate completion fish > ${FILES}/quorate.fish
  DEPENDS quorate VERBATIM)
add_custom_target(help_files ALL DEPENDS ${FILES}/quorate.1.gz)

# The licences of all that becomes a part of the binary: libraries without a shared file, and scripts for browsers.
file(READ debian/copyright COPYRIGHT)
file(GLOB LICENCES ${CMAKE_BINARY_DIR}/redoc/package/LICENSE ${CMAKE_BINARY_DIR}/server/console/*/package/LICENSE)
foreach(PACKAGE libcli11-dev libsqlitecpp-dev libtomlplusplus-dev nlohmann-json3-dev)
  list(APPEND LICENCES /usr/share/doc/${PACKAGE}/copyright)
endforeach()
foreach(LICENCE ${LICENCES})
  if(EXISTS ${LICENCE})
    file(READ ${LICENCE} TEXT)
    if(TEXT MATCHES "Apache License.*(Copyright [0-9][^\n]*)")  # Debian has its text once for all
      set(TEXT "${CMAKE_MATCH_1}\nLicensed under the Apache License, Version 2.0, as above.\n")
    endif()
    string(REGEX REPLACE "(/package/LICENSE|/copyright)$" "" NAME ${LICENCE})
    cmake_path(GET NAME FILENAME NAME)
    string(APPEND COPYRIGHT "\n--- ${NAME} ---\n\n${TEXT}")
  endif()
endforeach()
file(WRITE ${FILES}/copyright "${COPYRIGHT}")

install(TARGETS quorate DESTINATION bin)
install(FILES ${FILES}/quorate.1.gz DESTINATION share/man/man1)
install(FILES ${FILES}/quorate.bash DESTINATION share/bash-completion/completions RENAME quorate)
install(FILES ${FILES}/_quorate DESTINATION share/zsh/vendor-completions)
install(FILES ${FILES}/quorate.fish DESTINATION share/fish/vendor_completions.d)
install(FILES ${FILES}/copyright DESTINATION share/doc/quorate)

if(QUORATE_PACKAGE)
  include(debian/cpack.cmake)
else()
  install(FILES ${PROJECT_SOURCE_DIR}/config/quorate.example.toml DESTINATION share/doc/quorate)
endif()
