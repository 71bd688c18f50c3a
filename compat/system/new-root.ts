export { newRootRecord as keptRoot } from "../../src/system/certificates.ts";
