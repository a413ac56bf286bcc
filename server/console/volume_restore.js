// Takes a volume back to a point of the backup.
import { useState } from "./preact_hooks.js";
import { request } from "./api.js";
import { pointJson, PointPicker, pointText } from "./point_picker.js";
import { FormDialog, html } from "./ui.js";

/** @import { Outcome } from "./databases.js" */

/** @param {{name: string, point: string, onDone: (outcome: Outcome) => void, onClose: () => void}} properties */
export function RestoreDialog({ name, point, onDone, onClose }) {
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
      <${PointPicker} label="To" point=${at} isRequired onChange=${setAt} />
      <p>The application restarts with all files as they were then. That includes the commit with that index, or all
        commits of that second.</p>
      <p>All later writes are undone. The present files are kept as a fork.</p>
      <p>Once it has begun, the restore goes on even if you leave this page.</p>
    <//>`;
}
