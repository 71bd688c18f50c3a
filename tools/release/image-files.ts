/** Step of deploy/Dockerfile: collects the files of the final stage. */
import { writeCodeCache } from "./code-cache.ts";
import { copyRuntimeFiles } from "./runtime-files.ts";

copyRuntimeFiles("dist/image");
writeCodeCache("dist/image");
