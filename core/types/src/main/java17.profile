This file activates the profile "java17" of the root POM.
