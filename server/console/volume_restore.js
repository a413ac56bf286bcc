// Takes a volume back to a point of the backup.
import { request } from "./api.js";
import { FormDialog, html } from "./ui.js";

/** @import { Outcome } from "./databases.js" */

/** @param {{name: string, point: string, onDone: (outcome: Outcome) => void, onClose: () => void}} properties */
export function RestoreDialog({ name, point, onDone, onClose }) {
  /** @type {(signal: AbortSignal, fields: FormData) => Promise<void>} */
  const restore = async (signal, fields) => {
    const at = String(fields.get("at")).trim();
    const json = { at: /^\d+$/.test(at) ? Number(at) : at };
    const { fork } = await request("POST", `/v1/volumes/${name}/restore`, { json, signal, headers: {} });
    onDone({ message: `Restored ${name} to ${at}. Its former files are in ${fork}.`, name: fork });
  };
  return html`
    <${FormDialog} title=${`Restore ${name}?`} action="Restore" isDangerous phrase=${name} onSubmit=${restore}
                   onClose=${onClose}>
      <label>To this index, or a time such as 2026-05-01T12:30:00Z
        <input name="at" required defaultValue=${point} autocomplete="off" spellcheck=${false} /></label>
      <p>The application restarts with all files as they were then, right after that commit. The present files are kept
        as a fork.</p>
      <p>Once it has begun, the restore goes on even if you leave this page.</p>
    <//>`;
}
