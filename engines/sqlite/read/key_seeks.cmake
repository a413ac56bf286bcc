# Lets SQLite seek to "key IS NULL AND rowid > ?" in the index of a primary key, as it does in any other index. Without
# this, a page among rows whose key is NULL reads all of those before it. SQLite's rule is meant for tables WITHOUT
# ROWID, whose key is followed by columns that are not sorted. Edits the caller's TEXT with replace_once().
function(seek_row_ids_in_keys)
  set(OTHER "pProbe->idxType!=SQLITE_IDXTYPE_PRIMARYKEY")
  replace_once("${OTHER})" "${OTHER} || HasRowid(pProbe->pTable))")
  replace_once("${OTHER} );" "${OTHER} || HasRowid(pProbe->pTable) );")
  set(TEXT "${TEXT}" PARENT_SCOPE)
endfunction()
