/** Step of deploy/Dockerfile: collects the files of the final stage. */
import { copyRuntimeFiles } from "./runtime-files.ts";

copyRuntimeFiles("dist/image");
