// The page that runs SQL.
import { useEffect, useLayoutEffect, useRef, useState } from "./preact_hooks.js";
import { get, Problem, readQuery, saveCsv, writeScript } from "./api.js";
import { FORMULA_NOTE } from "./export.js";
import { Plan, readPlan } from "./plan.js";
import { SavedQueries } from "./saved_queries.js";
import { clearHistory, keepDraft, readDraft, readHistory, remember } from "./sql_texts.js";
import { Warning } from "./sql_warning.js";
import { html, Loading, Note, plural, ProblemBox, ResultTable, useAction, useLoaded } from "./ui.js";

const MAX_ROWS = 1_000;

// Only these can be a query. The database says so if one of them writes, or if there are several.
const mayOnlyRead = (sql) =>
  /^(\s|--[^\n]*(\n|$)|\/\*[^]*?\*\/)*(select|with|values|explain|pragma|table|show)\b/i.test(sql);
const isNoQuery = (error) =>
  error instanceof Problem &&
  (error.code === "forbidden_sql" || error.reason === "several_statements");

// Returns {results, note}.
async function runSql(sql, signal) {
  if (mayOnlyRead(sql)) {
    try {
      const result = await readQuery({ sql, max_rows: MAX_ROWS }, signal);
      return { results: [result], note: `Read from ${result.node}` };
    } catch (error) {
      if (!isNoQuery(error)) throw error;
    }
  }
  const receipt = await writeScript(sql, signal);
  const { committed } = receipt.nodes;
  return {
    results: receipt.results,
    note: `Committed as one transaction${committed.length > 0 ? `, on ${committed.join(", ")}` : ""}`,
  };
}

// The server counts the lines of what it was sent.
function withEditorLine(problem, firstLine) {
  if (problem instanceof Problem)
    problem.detail = problem.detail.replace(/(?<=^Line |^The dump ends in line )\d+/, (line) => firstLine - 1 + Number(line));
  return problem;
}

function Result({ result, number }) {
  const { columns, rows } = result;
  if (!columns) return html`<p>Statement ${number}: ${plural(result.rows_affected, "row")} changed.</p>`;
  const isCut = result.truncated || rows.length > MAX_ROWS;
  return html`
    <${ResultTable} label=${`Result of statement ${number}`} columns=${columns} rows=${rows.slice(0, MAX_ROWS)} />
    <p class="quiet">${isCut ? `The first ${MAX_ROWS.toLocaleString("en")} rows. Download the CSV file for all of them.`
                             : plural(rows.length, "row")}</p>`;
}

function History({ history, onChoose, onClear }) {
  if (history.length === 0) return null;
  return html`
    <details class="history">
      <summary>History</summary>
      <ul>
        ${history.map((sql) => html`
          <li><button type="button" class="is-plain" onClick=${() => onChoose(sql)}><code>${sql}</code></button></li>`)}
      </ul>
      <button type="button" onClick=${onClear}>Clear the history</button>
    </details>`;
}

// Returns {editor, problem}. The editor is null until it is loaded.
function useEditor(host, options) {
  const { value, problem } = useLoaded(() => import("./sql_editor.js"), []);
  const [editor, setEditor] = useState(null);
  const latest = useRef(null);
  latest.current = options;
  useEffect(() => {
    if (!value) return;
    const made = new value.SqlEditor(host.current, { ...options, onRun: () => latest.current.onRun() });
    setEditor(made);
    return () => made.destroy();
  }, [value]);
  return { editor, problem };
}

export function Sql({ session, address }) {
  const host = useRef(null);
  const [history, setHistory] = useState(readHistory);
  const [outcome, setOutcome] = useState(null);
  // {chosen, statements} while the user is asked.
  const [warning, setWarning] = useState(null);
  const [saving, setSaving] = useState(null);
  const { run, problem, isBusy, isStopped, stop } = useAction();
  const { editor, problem: editorProblem } = useEditor(host, {
    text: readDraft()?.sql ?? history[0] ?? "SELECT 1 + 1 AS two",
    label: "Statements", isPostgres: session.isPostgres, onRun: () => execute(), onChange: keepDraft,
  });
  const choose = (sql) => {
    editor?.setText(sql);
    setHistory(readHistory());
  };
  // The address gives its text only once, so that a reload keeps what the user has made of it.
  const given = address.options.get("sql");
  useLayoutEffect(() => {
    if (!editor || given === null) return;
    choose(given);
    location.replace("#/sql");
  }, [editor, given]);
  const schema = useLoaded((signal) => get("/v1/tables", signal), []);
  useEffect(() => {
    if (schema.value) editor?.setTables(schema.value.tables);
  }, [editor, schema.value]);

  const start = (action, { sql, firstLine } = editor.chosen()) => {
    if (sql === "") return editor.focus();
    return run(async (signal) => {
      setOutcome(null);
      const begun = performance.now();
      const found = await action(sql, signal).catch((error) => { throw withEditorLine(error, firstLine); });
      setOutcome({ ...found, time_ms: Math.round(performance.now() - begun) });
    });
  };
  const runAndRemember = async (sql, signal) => {
    setHistory(remember(sql));
    const found = await runSql(sql, signal);
    if (/\b(create|alter|drop)\b/i.test(sql)) schema.reload();
    return found;
  };
  const execute = () => {
    const chosen = editor.chosen();
    const statements = editor.findDestructive(chosen.sql);
    if (statements.length > 0) setWarning({ chosen, statements });
    else start(runAndRemember);
  };
  const explain = () => start(async (sql, signal) => ({ plan: await readPlan(sql, session.isPostgres, signal) }));
  const download = () =>
    start((sql, signal) => saveCsv({ sql }, "result.csv", signal).then(() => ({ note: "Downloaded", isCsv: true })));
  const isOff = isBusy || !editor;

  return html`
    <h1>SQL</h1>
    <p class="quiet">
      The statements run as one transaction; if you select some, only those do. Ctrl Space completes a name.</p>
    <div class="editor" ref=${host}>${!editor && html`<${Loading} what="the editor" />`}</div>
    <${ProblemBox} problem=${editorProblem} onRetry=${() => location.reload()} />
    ${warning && html`
      <${Warning} isPostgres=${session.isPostgres} statements=${warning.statements} onClose=${() => setWarning(null)}
                  onRun=${() => { start(runAndRemember, warning.chosen); }} />`}
    <div class="actions">
      <button type="button" class="is-main" onClick=${execute} disabled=${isOff}>Run <kbd>Ctrl Enter</kbd></button>
      <button type="button" onClick=${explain} disabled=${isOff}>Show plan</button>
      <button type="button" onClick=${download} disabled=${isOff}>Download CSV</button>
      <button type="button" onClick=${() => setSaving(editor.chosen().sql || null)} disabled=${!editor}>Save…</button>
      ${isBusy && html`<button type="button" class="is-dangerous" onClick=${stop}>Stop</button>`}
    </div>
    <${SavedQueries} saving=${saving} onSaveClosed=${() => setSaving(null)} onChoose=${choose} />
    <${History} history=${history} onClear=${() => { clearHistory(); setHistory([]); }} onChoose=${choose} />
    <${ProblemBox} problem=${problem} />
    ${isBusy && html`<p role="status">Running…</p>`}
    ${isStopped && html`
      <${Note}>Stopped. If this was a write, it may have been committed. Run the same text again to find out: it is not
        applied twice.<//>`}
    ${outcome?.note && html`<p class="outcome" role="status">${outcome.note}, in ${outcome.time_ms} ms.</p>`}
    ${outcome?.isCsv && html`<${Note}>${FORMULA_NOTE}<//>`}
    ${outcome?.plan && html`<${Plan} steps=${outcome.plan} />`}
    ${outcome?.results?.map((result, i) => html`<${Result} result=${result} number=${i + 1} />`)}`;
}
