import all from "./ava.e2e.config.js";

// End-to-end tests that `npm test` runs alone: they inspect other rigs or need both cores.
export default {
  ...all,
  files: ["rig", "network-load", "task-maximum"].map((name) => `build/test/e2e/${name}.test.js`),
};
