// Exports what is used of the AWS credential providers.
// In the bundle, `import()` of a CommonJS package gives no names. So this file is what is loaded late.
export {
  fromHttp,
  fromIni,
  fromInstanceMetadata,
  fromTemporaryCredentials,
  fromTokenFile,
} from "@aws-sdk/credential-providers";
export { parseKnownFiles } from "@smithy/core/config";
