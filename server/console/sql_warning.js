// Asks before the SQL editor runs statements that destroy data.
import { Consequences, useConsequences } from "./consequences.js";
import { FormDialog, html } from "./ui.js";

/** @import { Destructive } from "./sql_destructive.js" */

const MAX_EXPLAINED = 10;

/** @param {{isPostgres: boolean, statements: Destructive[], onRun: () => void, onClose: () => void}} properties */
export function Warning({ isPostgres, statements, onRun, onClose }) {
  const explained = statements.slice(0, MAX_EXPLAINED);
  const rest = statements.slice(MAX_EXPLAINED);
  const losses = explained.flatMap((statement) => statement.losses);
  const found = useConsequences(isPostgres, losses);
  const isUnlimited = statements.every((statement) => statement.isUnlimited);
  return html`
    <${FormDialog} title=${isUnlimited ? "Change every row?" : "Run destructive statements?"} action="Run anyway"
                   size="wide" isDangerous isReady=${found !== null} onSubmit=${onRun} onClose=${onClose}>
      ${isUnlimited && html`<p>Without WHERE, a DELETE or UPDATE affects all rows of its table.</p>`}
      ${explained.map((statement) => html`
        <pre>${statement.text}</pre>
        <${Consequences} lines=${found && statement.losses.flatMap((loss) => found[losses.indexOf(loss)])} />`)}
      ${rest.length > 0 && html`
        <p>These were not examined:</p>
        <pre>${rest.map(({ text }) => text).join("\n")}</pre>`}
    <//>`;
}
