// Fixes the seed of property tests, so that a failure comes from a code change. PROPERTY_SEED overrides it.
import * as fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1) });
