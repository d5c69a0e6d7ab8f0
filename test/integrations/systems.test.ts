// Runs the system and effect contracts against every external system that uses HTTPS.
import { systems } from "../../src/integrations/index.ts";
import { isOverHttps } from "../../src/integrations/system/over-nats.ts";
import { effectContract } from "../contracts/system-effects.ts";
import { systemContract } from "../contracts/systems.ts";

for (const system of systems.filter(isOverHttps)) {
  systemContract(system);
  effectContract(system);
}
