// The build puts these libraries beside the console's scripts, so tsc does not find them in the source tree.
declare module "*/preact.js";
declare module "*/preact_hooks.js";
declare module "*/htm.js";
