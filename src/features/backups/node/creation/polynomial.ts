// Polynomials over GF(2), with one bit for each coefficient.

import { randomBytes } from "node:crypto";

const DEGREE = 53;
const HIGHEST_TERM = 1n << BigInt(DEGREE);
const X = 0b10n;

/** Returns an irreducible polynomial, with which restic splits a repository's files into chunks. */
export function randomPolynomial(): bigint {
  for (;;) {
    const candidate = HIGHEST_TERM | BigInt.asUintN(DEGREE, randomBytes(8).readBigUInt64LE()) | 1n;
    if (isIrreducible(candidate)) return candidate;
  }
}

/** The factors of x^(2^53) - x are x, x + 1 and all irreducible polynomials of degree 53, once each. */
function isIrreducible(polynomial: bigint): boolean {
  let power = X;
  for (let count = 0; count < DEGREE; count++) power = square(power, polynomial);
  return power === X;
}

function square(value: bigint, modulus: bigint): bigint {
  let product = 0n;
  for (const bit of value.toString(2)) {
    product <<= 1n;
    if (product >= HIGHEST_TERM) product ^= modulus;
    if (bit === "1") product ^= value;
  }
  return product;
}
