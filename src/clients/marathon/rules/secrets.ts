// Marathon's rules for environment variables and secrets.
import { isObject } from '../../../base/same-json.ts'
import type { DefinitionValueWithPath } from '../definition-node.ts'
import type { DefinitionUnderValidation } from './draft.ts'
import { fieldShapeBuilders } from './shape.ts'

const { either, map, object, requiredText, text } = fieldShapeBuilders

const variable = either(({ value }) =>
  isObject(value) ? object({ secret: text({ required: true }) }, { strict: true }) : text(),
)

export const appEnvironmentFieldShape = map(variable)

export const podEnvironmentFieldShape = map(variable, {
  pattern: {
    test: name => /^[a-zA-Z_]\w{0,253}$/.test(name),
    suggestion: 'name it with letters, digits and underscores',
  },
})

export const secretsFieldShape = map(object({ source: requiredText() }))

const defineSecret = 'define it: "secrets": {"NAME": {"source": …}}'

export function validateSecretReference(
  draft: DefinitionUnderValidation,
  referringField: DefinitionValueWithPath,
  marathonErrorText: string,
  reportedAt = referringField.path,
): void {
  const secretNameField = referringField.at('secret')
  if (secretNameField.text !== undefined && !draft.at('secrets', secretNameField.text).isSet)
    draft.refuse(
      secretNameField,
      marathonErrorText,
      draft.settings.features.includes('secrets')
        ? defineSecret
        : `on DC/OS Enterprise, ${defineSecret}; open DC/OS has no secret store`,
      { reportedAt },
    )
}

export function validateEnvAndSecrets(draft: DefinitionUnderValidation): void {
  const secretsField = draft.at('secrets')
  if (secretsField.isSet) draft.needFeature(secretsField, 'secrets')
  const containerEnvs = draft.at('containers').items.map(container => container.at('environment'))
  for (const { fields, path } of [secretsField, draft.at('env'), draft.at('environment'), ...containerEnvs])
    for (const [keyIndex, [envOrSecretName, envOrSecret]] of fields.entries()) {
      if (envOrSecretName === '')
        draft.refuse(envOrSecret, 'must not be empty', 'give it a name', {
          message: 'A name is empty.',
          reportedAt: [...path, 'keys', keyIndex],
        })
      validateSecretReference(draft, envOrSecret, 'references an undefined secret', [...envOrSecret.path, 'secret'])
    }
}
