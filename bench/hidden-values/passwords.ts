// Makes up the passwords that the measurements plant.
import { hash } from "node:crypto";

export const passwords: Readonly<Record<string, (seed: number) => string>> = {
  random: (seed) => hash("sha256", String(seed), "base64url").slice(0, 16 + (seed % 17)),
  chosen: (seed) => (seed % 2 === 0 ? "marmalade" : `Marmalade${seed}!`),
};
