# Two changes to how SQLite uses its schema. Neither changes the file, or the result of a statement on a database whose
# rows fit their constraints. Both edit the caller's TEXT with replace_once(), and keep its line numbers.

# libSQL's ALTER COLUMN leaves NULLs in a NOT NULL column, and so did release 0.3. SQLite's planner would take such rows
# for impossible: IS NULL misses them, a range includes them, and a unique index loses the wrong entry when one is
# deleted. With this, only the key by which a table is stored is taken to have no NULL when rows are searched for. Writes
# are checked as before. ORDER BY, GROUP BY and DISTINCT still rely on NOT NULL, or a join would be sorted as a whole.
function(distrust_not_null)
  set(PLACE "SQLITE_PRIVATE int sqlite3ExprCanBeNull(const Expr *p){")
  replace_once("${PLACE}" "static int quorateIsNeverNull(const Table *t, int i){ return t->aCol[i].notNull \
&& (i==t->iPKey || (!HasRowid(t) && (t->aCol[i].colFlags & COLFLAG_PRIMKEY))); } ${PLACE}")
  replace_once("p->y.pTab->aCol[p->iColumn].notNull==0" "!quorateIsNeverNull(p->y.pTab, p->iColumn)")
  replace_once("pIdx->pTable->aCol[j].notNull==0" "!quorateIsNeverNull(pIdx->pTable, j)")
  set(PLACE "&& indexColumnNotNull(pProbe, saved_nEq)")
  replace_once("${PLACE}" "${PLACE} && (eOp!=WO_ISNULL || pProbe->aiColumn[saved_nEq]<0 \
|| quorateIsNeverNull(pProbe->pTable, pProbe->aiColumn[saved_nEq]))")

  # A unique index may have several entries with NULL.
  replace_once("pIdx->uniqNotNull = 1;" "pIdx->uniqNotNull = 0;")
  replace_once("if( pTab->aCol[j].notNull==0 ){" "if( !quorateIsNeverNull(pTab, j) ){")
  replace_once("iCol>=0 && pTab->aCol[iCol].notNull )" "iCol>=0 && quorateIsNeverNull(pTab, iCol) )")

  # It still has at most one row for "=" on all its columns, which no NULL matches.
  set(PLACE "static int isDistinctRedundant(")
  replace_once("${PLACE}" "static int quorateFindsOneRow(Index *x, const WhereLoop *p){ int i; \
for(i=0; i<p->nLTerm; i++){ if( p->aLTerm[i]==0 || (p->aLTerm[i]->eOperator & WO_EQ)==0 \
|| !indexColumnNotNull(x, i) ) return 0; } return x->onError!=OE_None; } ${PLACE}")
  set(PLACE "(pProbe->nKeyCol==1 && pProbe->onError && (eOp & WO_EQ))")
  replace_once("${PLACE}" "${PLACE} || quorateFindsOneRow(pProbe, pNew)")

  # A query of one table that says NULLS FIRST or NULLS LAST gets those entries in its exact order, as pages need them.
  set(PLACE "static int indexColumnNotNull(Index *pIdx, int iCol){")
  replace_once("${PLACE}" "static int quorateOrdersNulls(const WhereInfo *w, const ExprList *p){ int i; \
for(i=0; i<p->nExpr; i++){ if( p->a[i].fg.bNulls ) return w->pTabList->nSrc==1; } return 0; } ${PLACE}")
  set(PLACE "pIndex->pTable->aCol[iColumn].notNull==0")
  replace_once("${PLACE}"
               "(${PLACE} || (quorateOrdersNulls(pWInfo, pOrderBy) && !quorateIsNeverNull(pIndex->pTable, iColumn)))")
  set(TEXT "${TEXT}" PARENT_SCOPE)
endfunction()

# Limits the search for the rows of sqlite_schema that match WHERE to those from the last one that matches FIRST.
function(search_from_end WHERE FIRST NAME)
  replace_once("\"${WHERE}\", ${NAME})" "\"${WHERE} AND rowid>=(SELECT rowid FROM \\\"%w\\\".sqlite_master WHERE \
${FIRST} ORDER BY rowid DESC LIMIT 1)\", ${NAME}, db->aDb[iDb].zDbSName, ${NAME})")
  set(TEXT "${TEXT}" PARENT_SCOPE)
endfunction()

# Each CREATE goes through the whole schema, so a script with many of them would take quadratic time.
function(make_definitions_constant)
  # It reads all of sqlite_schema to find the rows that it has just appended.
  search_from_end("tbl_name='%q' AND type!='trigger'" "name='%q' AND type!='trigger'" "p->zName")
  search_from_end("name='%q' AND type='index'" "name='%q' AND type='index'" "pIndex->zName")
  search_from_end("type='trigger' AND name='%q'" "type='trigger' AND name='%q'" "zName")

  # It visits every foreign key to forget the compiled actions. A free bit tells whether there are any.
  set(PLACE "pFKey->apTrigger[iAction] = pTrigger;")
  replace_once("${PLACE}" "${PLACE} pFKey->pFrom->pSchema->schemaFlags |= 0x8000;")
  set(PLACE "int iDb){\n  HashElem *k;\n  Hash *pHash = &db->aDb[iDb].pSchema->tblHash;")
  replace_once("${PLACE}" "${PLACE} if( !DbHasProperty(db, iDb, 0x8000) ) return; DbClearProperty(db, iDb, 0x8000);")

  # Its hash tables of names stop growing at 64 buckets.
  replace_once("# define SQLITE_MALLOC_SOFT_LIMIT 1024" "# define SQLITE_MALLOC_SOFT_LIMIT 0")
  set(TEXT "${TEXT}" PARENT_SCOPE)
endfunction()
