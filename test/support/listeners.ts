import { setMaxListeners } from "node:events";

// Disable the leak warning, as the daemon does: many short-lived listeners share one signal.
setMaxListeners(0);
