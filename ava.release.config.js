// Installation, upgrade, monitoring and restore on real engines (`npm run e2e:release`).
import endToEnd from "./ava.e2e.config.js";

export default {
  ...endToEnd,
  files: ["build/test/e2e/release/*.slow.js"],
  concurrency: 1,
  timeout: "30m",
};
