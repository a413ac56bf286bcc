# The Debian package: `./dev package` builds the target package_files, and then the package from what is installed.
add_subdirectory(archive)

# Libraries have other versions in each release of Debian, and a later release's package has the higher version.
cmake_host_system_information(RESULT DEBIAN QUERY DISTRIB_VERSION_ID)
set(CPACK_DEBIAN_PACKAGE_RELEASE 1~deb${DEBIAN})
set(CPACK_PACKAGE_CONTACT "The authors of Quorate <maintainers@quorate.example>")

string(TIMESTAMP NOW "%a, %d %b %Y %H:%M:%S +0000" UTC)
set(VERSION ${PROJECT_VERSION}-${CPACK_DEBIAN_PACKAGE_RELEASE})
file(WRITE ${FILES}/changelog.Debian "quorate (${VERSION}) stable; urgency=medium

  * What changed is in changelog.gz.

 -- ${CPACK_PACKAGE_CONTACT}  ${NOW}
")

add_custom_command(
  OUTPUT ${FILES}/components.tsv
  COMMAND gzip -9n < ${PROJECT_SOURCE_DIR}/CHANGELOG.md > ${FILES}/changelog.gz
  COMMAND gzip -9n < ${FILES}/changelog.Debian > ${FILES}/changelog.Debian.gz
  COMMAND ${PROJECT_SOURCE_DIR}/tools/components.sh ${CMAKE_BINARY_DIR} > ${FILES}/components.tsv
  DEPENDS quorate ${PROJECT_SOURCE_DIR}/CHANGELOG.md licences.tsv VERBATIM)
add_custom_target(package_files ALL DEPENDS ${FILES}/components.tsv)
add_dependencies(package_files help_files)

# The example is the configuration, but for where it keeps its data.
set(STANDARD "# data-dir = \"quorate-data\"")
file(READ ${PROJECT_SOURCE_DIR}/config/quorate.example.toml CONFIGURATION)
string(FIND "${CONFIGURATION}" "${STANDARD}" PLACE)
if(PLACE EQUAL -1)
  message(FATAL_ERROR "config/quorate.example.toml has no line ${STANDARD}")
endif()
string(REPLACE "${STANDARD}" "data-dir = \"/var/lib/quorate\"" CONFIGURATION "${CONFIGURATION}")
file(CONFIGURE OUTPUT quorate.toml CONTENT "${CONFIGURATION}" @ONLY)

function(add_unit UNIT COMMAND CONFIG DESCRIPTION)
  configure_file(debian/quorate.service.in ${UNIT}.service @ONLY)
  install(FILES ${FILES}/${UNIT}.service DESTINATION lib/systemd/system)
endfunction()
add_unit(quorate serve /etc/quorate/quorate.toml "SQL database")
add_unit(quorate-witness witness /etc/quorate/witness.toml "witness, a vote without data")
install(FILES debian/quorate-mount@.service debian/quorate-run@.service DESTINATION lib/systemd/system)

install(FILES ${FILES}/components.tsv ${FILES}/changelog.gz ${FILES}/changelog.Debian.gz
        DESTINATION share/doc/quorate)
# postinst copies it. As a conffile, it would stop the upgrade of every node at dpkg's question whether to replace the
# node's settings.
install(FILES ${FILES}/quorate.toml DESTINATION share/quorate)
install(DIRECTORY DESTINATION /etc/quorate)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "replicated SQLite service")
set(CPACK_PACKAGE_DESCRIPTION "Quorate commits each transaction to a majority of its nodes with Raft,
and keeps serving while a majority runs. Unchanged SQLite applications
use it through a mount, and other clients through an HTTP and JSON API.")
set(CPACK_SET_DESTDIR ON)
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "adduser, fuse3")
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS ca-certificates)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
foreach(SCRIPT postinst prerm postrm)
  list(APPEND CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${CMAKE_CURRENT_SOURCE_DIR}/debian/${SCRIPT})
endforeach()
include(CPack)
