/** Must match package.json; a test checks this. */
export const SKEIN_VERSION = "0.7.0";

/** Defined by the bundler. */
declare const BUNDLED_COMMIT: string | undefined;

/** Commit that this program was built from. Empty outside the bundles. */
export const SKEIN_COMMIT = typeof BUNDLED_COMMIT === "string" ? BUNDLED_COMMIT : "";
