// Loads the console. A browser drops its waiting requests whenever a network interface of its machine changes, and
// never retries a module. So if one is missing, only a reload helps.

const MAX_RELOADS = 5;
const RELOAD_PAUSE_MS = 500;
const RELOADS = "quorate-reloads";

import("./app.js").then(() => sessionStorage.removeItem(RELOADS), (error) => {
  const reloads = Number(sessionStorage.getItem(RELOADS));
  if (reloads < MAX_RELOADS) {
    sessionStorage.setItem(RELOADS, String(reloads + 1));
    setTimeout(() => location.reload(), reloads * RELOAD_PAUSE_MS);
  } else {
    const main = document.createElement("main");
    main.textContent = `The console could not be loaded. Reload the page to try again. ${error}`;
    document.body.replaceChildren(main);
  }
});
