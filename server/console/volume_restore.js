// Takes a volume back to a point of the backup.
import { useState } from "./preact_hooks.js";
import { request } from "./api.js";
import { pointJson, PointPicker, pointText, SideOfCommit } from "./point_picker.js";
import { FormDialog, html } from "./ui.js";

/** @import { Outcome } from "./databases.js" */

/**
 * With `commit`, the user chooses only between the states before and after it.
 * @param {{name: string, point: string, commit?: number, onDone: (outcome: Outcome) => void,
 *          onClose: () => void}} properties
 */
export function RestoreDialog({ name, point, commit, onDone, onClose }) {
  const [at, setAt] = useState(point);
  /** @param {AbortSignal} signal */
  const restore = async (signal) => {
    const json = { at: pointJson(at) };
    const { fork } = await request("POST", `/v1/volumes/${name}/restore`, { json, signal, headers: {} });
    onDone({ message: `Restored ${name} to ${pointText(at)}. Its former files are in ${fork}.`, name: fork });
  };
  return html`
    <${FormDialog} title=${`Restore ${name}?`} action="Restore" isDangerous phrase=${name} onSubmit=${restore}
                   onClose=${onClose}>
      ${commit ? html`<${SideOfCommit} commit=${commit} point=${at} onChange=${setAt} />` : html`
        <${PointPicker} label="To" point=${at} isRequired onChange=${setAt} />
        <p class="small quiet">That state includes the commit with this index, or all commits of this second.</p>`}
      <p>The application restarts with all files as they were then, so all later writes are undone. The present files are
        kept as a fork.</p>
      <p>Once it has begun, the restore goes on even if you leave this page.</p>
    <//>`;
}
