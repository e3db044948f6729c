// @module-tag extended
// @module-tag rounds
import { describeMembershipStory } from '../helpers/membership-story.ts'

describeMembershipStory(['3.4 static', '3.9 static'], ['killed at each step', 'powered off in the middle'])
