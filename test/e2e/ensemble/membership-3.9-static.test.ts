// @module-tag extended
// @module-tag rounds
import { describeMembershipStory } from '../helpers/membership-story.ts'

describeMembershipStory('3.9 static')
