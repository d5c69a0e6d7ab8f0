// Benchmark baseline for idle memory: imports the packages that the bot needs in HTTP mode, and nothing else.
import "@kubernetes/client-node";
import "@slack/web-api";
import "ajv/dist/2020.js";
import "canonicalize";
import "diff";
import "kysely";
import "pino";
import "rate-limiter-flexible";
import "re2js";
import "undici";
import "ws";
import "yaml";
import { servePart } from "./serve-part.ts";

await servePart(async () => ({ facts: {} }));
