// Import it first: evaluating the other modules is enough to load the optimizing compiler.
import { tuneV8 } from "./v8-tuning.ts";

tuneV8("worker");
