// The cluster file follows a change of members, and all other lines stay as they are.
import { describe, expect, test } from 'vitest'
import { editMemberInText } from '../../../../src/cluster/config/edit-members.ts'

const secondEntry = `  - { name: zk2, address: 192.0.2.2, id: 2, runAs: zk, config: /c, dataDir: /d } # old\n`
const plainText = `kind: zookeeper   # ours
cluster: { name: solr, id: 4e55e3ee-0cd9-47d4-b19f-26fc771cb8c0 }
members:
  # rack A
  - name: zk1 # the first
    address: 192.0.2.1
    host: one.example
    jump: gate
    runAs: zk
    config: /c
    # on SSD
    dataDir: /d

  # rack B
${secondEntry}
# how we log in
ssh: {}
`

describe.for<[string, (text: string) => string]>([
  ['plain', text => text],
  ['CRLF and a BOM', text => `\uFEFF${text.replaceAll('\n', '\r\n')}`],
  ['dashes at the margin', text => text.replaceAll(/^ {2}/gm, '')],
])('%s', ([, save]) => {
  const text = save(plainText)

  test("a new member gets the donor's installation and jump host, once", () => {
    const edit = { donor: 'zk1', address: '192.0.2.3', id: 3, observer: false }
    const keys = 'name: zk3,address: 192.0.2.3,jump: gate,id: 3,runAs: zk,config: /c,dataDir: /d,clientPort: 2181'
    const wanted = save(plainText.replace(secondEntry, `$&  - ${keys.replaceAll(',', '\n    ')}\n`))
    expect(editMemberInText(text, 'zk3', edit)).toBe(wanted)
    expect(editMemberInText(wanted, 'zk3', edit)).toBe(wanted)
  })

  test('a changed member keeps its comments', () => {
    const edit = { dataDir: '/new', dataLogDir: '/new' }
    expect(editMemberInText(editMemberInText(text, 'zk1', edit), 'zk2', edit)).toBe(text.replaceAll('/d', '/new'))
  })

  test('a removed member takes only its own lines along', () => {
    expect(editMemberInText(text, 'zk2', null)).toBe(save(plainText.replace(secondEntry, '')))
    expect(editMemberInText(text, 'zk1', null)).toBe(save(plainText.replace(/ {2}- name: zk1.*?\/d\n/s, '')))
  })
})

test('an edit that would reach other members through an alias is refused', () => {
  const text = plainText.replace('/d\n', '&data /d\n').replace('/d }', '*data }')
  expect(() => editMemberInText(text, 'zk1', { dataDir: '/new' })).toThrow('other entries would change')
})

test('an alias and a comment behind the dash stay', () => {
  const text = plainText
    .replace('name: solr', 'name: &user solr')
    .replace('runAs: zk', 'runAs: *user')
    .replace('- name', '- # main\n    name')
  expect(editMemberInText(text, 'zk1', { dataDir: '/new' })).toBe(text.replace('/d\n', '/new\n'))
})
