// What an engine does differently for `main` and for the plain databases, which are all others.
// Engines ask for one of these rules, and never for which database they have.
#pragma once

namespace quorate {

struct DatabasePolicy {
  // The file has the table _cluster_meta. Otherwise it has nothing of Quorate's own.
  bool has_own_table = false;
  // Applications may see the file itself, through a mount, or it may be a volume.
  bool serves_applications = false;
  // PrepareLimits::growth_bytes may stand for a size limit, and so must be kept exactly.
  bool may_have_size_limit = false;
  // It gets only its own entries: none when a term begins, and not every index.
  bool skips_entries = false;
  // There may be thousands like it on the node, most of them closed.
  bool is_one_of_many = false;
};

// A database's file shows which of these it was made for, so there can be no others.
inline constexpr DatabasePolicy kMainPolicy{.has_own_table = true};
inline constexpr DatabasePolicy kPlainPolicy{.serves_applications = true,
                                             .may_have_size_limit = true,
                                             .skips_entries = true,
                                             .is_one_of_many = true};

}  // namespace quorate
