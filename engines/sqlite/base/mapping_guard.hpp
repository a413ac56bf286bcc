// Keeps the process alive when the file system below a database fails.
//
// SQLite maps the index of the write-ahead log (the -shm file) into memory. Once the file system
// takes no more writes, because the kernel has made it read-only after an I/O error, for example,
// writing to the mapping raises SIGBUS. That would end the process, and with it the nodes on other
// disks.
#pragma once

namespace quorate {

// Installs a handler for SIGBUS that replaces such a page with a private copy of it. All
// connections of the process share the mapping, so they keep seeing the same index, and the next
// write to the database fails with an ordinary error. For any other cause of SIGBUS, the process
// still ends.
void guard_mappings();

// The handler's work: replaces the page at this address with a private copy. Returns false if the
// page does not belong to a -shm file or cannot be read. Async-signal-safe.
bool detach_page(void* address);

}  // namespace quorate
