import test from "ava";
import { realCompressor } from "../../../src/system/real/compressor.ts";
import { compressorConformance } from "../../conformance/compressor.ts";
import { simCompressor } from "../../simulator/compressor.ts";

compressorConformance("real", test, realCompressor);
compressorConformance("simulated", test, simCompressor);
