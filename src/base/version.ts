/** Must match package.json; a test checks this. */
export const SKEIN_VERSION = "0.1.0";
