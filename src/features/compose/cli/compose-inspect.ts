export { logs } from "./commands/logs.ts";
export { ps } from "./commands/ps.ts";
