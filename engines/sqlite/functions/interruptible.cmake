# SQLite calls its progress handler between instructions, and never inside a function or a full-text search. Some of
# their loops run for minutes, and no API reaches them. This adds a call to each; results stay the same.

# Replaces OLD in the caller's TEXT. OLD must occur exactly once, so that no new release loses a check unnoticed.
function(replace_once OLD NEW)
  string(FIND "${TEXT}" "${OLD}" FIRST)
  string(FIND "${TEXT}" "${OLD}" LAST REVERSE)
  if(FIRST EQUAL -1 OR NOT FIRST EQUAL LAST)
    message(FATAL_ERROR "This SQLite does not have '${OLD}' exactly once. Adapt the patch that names it.")
  endif()
  string(REPLACE "${OLD}" "${NEW}" TEXT "${TEXT}")
  set(TEXT "${TEXT}" PARENT_SCOPE)
endfunction()

# After the code PLACE, runs the code LEAVE if the progress handler of the connection DB wants the statement to end.
function(check_after PLACE DB LEAVE)
  replace_once("${PLACE}" "${PLACE} if( quorateIsOver(${DB}) ){ ${LEAVE} }")
  set(TEXT "${TEXT}" PARENT_SCOPE)
endfunction()

include(${CMAKE_CURRENT_LIST_DIR}/../schema/schema_patches.cmake)

# Writes the amalgamation SOURCE with all patches to TARGET, with the same line numbers. Leaves an equal file alone.
function(make_interruptible SOURCE TARGET)
  file(READ ${SOURCE} TEXT)
  distrust_not_null()
  make_definitions_constant()

  set(PLACE "SQLITE_PRIVATE void sqlite3ProgressCheck(Parse *p){")
  replace_once("${PLACE}"
    "static int quorateIsOver(sqlite3 *db){ return db->xProgress && db->xProgress(db->pProgressArg); } ${PLACE}")

  # FTS3 and FTS4: matchinfo(), snippet() and offsets().
  set(FTS3 "((Fts3Table*)pCsr->base.pVtab)->db")
  set(BREAK "rc = SQLITE_INTERRUPT; break;")
  check_after("pInfo->flag = zArg[i];" "${FTS3}" "${BREAK}")
  check_after("while( nLive>0 ){" "${FTS3}" "rc = SQLITE_INTERRUPT; goto matchinfo_lcs_out;")
  check_after("while( !fts3SnippetNextCandidate(&sIter) ){" "${FTS3}" "${BREAK}")
  check_after("int iMinPos = 0x7FFFFFFF;" "${FTS3}" "${BREAK}")

  # FTS5: the list of matches behind bm25(), highlight() and snippet(), and NEAR.
  check_after("if( iBest<0 ) break;\n\n        nInst++;" "((Fts5Table*)pCsr->base.pVtab)->pConfig->db"
              "nInst--; ${BREAK}")
  replace_once("fts5ExprNearIsMatch(int *pRc," "fts5ExprNearIsMatch(sqlite3 *db, int *pRc,")
  replace_once("fts5ExprNearIsMatch(pRc," "fts5ExprNearIsMatch(pExpr->pConfig->db, pRc,")
  check_after("\n    int iAdv;" "db" "rc = SQLITE_INTERRUPT; goto ismatch_out;")

  # A sort in memory cannot be left, but ends within a second or so of CPU time. On a busy machine, the call keeps the
  # node from taking itself for stalled during CREATE INDEX.
  set(PLACE "SorterRecord **pp = &pFinal;")
  replace_once("${PLACE}" "${PLACE} u16 nCompared = 0;")
  set(PLACE "res = pTask->xCompare(\n        pTask, &bCached, SRVAL(p1)")
  replace_once("${PLACE}" "if( (++nCompared & 0x3fff)==0 ) quorateIsOver(pTask->pSorter->db); ${PLACE}")

  # Functions that go through a long value once for each of up to 1,000 arguments.
  set(CALLER "sqlite3_context_db_handle(ctx)")
  set(FAIL "sqlite3_result_error_code(ctx, SQLITE_INTERRUPT);")
  check_after("if( zPath==0 ) goto json_extract_error;" "${CALLER}" "${FAIL} goto json_extract_error;")
  check_after("if( zPath[0]!='$' ) goto jsonInsertIntoBlob_patherror;" "${CALLER}" "${FAIL} jsonParseFree(p); return;")
  check_after("p->eEdit = JEDIT_DEL;" "${CALLER}" "${FAIL} goto json_remove_done;")
  check_after("testcase( mask==0 );\n      iBest = i;\n    }" "sqlite3_context_db_handle(context)"
              "sqlite3_result_error_code(context, SQLITE_INTERRUPT); return;")

  include(${CMAKE_CURRENT_FUNCTION_LIST_DIR}/../read/key_seeks.cmake)
  seek_row_ids_in_keys()

  file(WRITE ${TARGET}.new "${TEXT}")
  file(COPY_FILE ${TARGET}.new ${TARGET} ONLY_IF_DIFFERENT)
  file(REMOVE ${TARGET}.new)
endfunction()
