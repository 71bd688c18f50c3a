// Installation, upgrade, monitoring and restore on real engines (`npm run e2e:release`).
import endToEnd from "./ava.e2e.config.js";

export default {
  ...endToEnd,
  files: ["build/test/e2e/release/*.slow.js", "build/test/e2e/{alert-rules,tools,restore}.test.js"],
  environmentVariables: { FULL_RESTORE: "1" },
  concurrency: 1,
  timeout: "30m",
};
