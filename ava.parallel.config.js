import alone from "./ava.alone.config.js";
import all from "./ava.e2e.config.js";

// End-to-end tests that `npm test` runs two files at a time, because they mostly wait.
// The tests within a file must use `test.serial`, as `rigTests` does.
export default {
  ...all,
  files: [...all.files, ...alone.files.map((file) => `!${file}`)],
  serial: false,
  concurrency: 2,
};
